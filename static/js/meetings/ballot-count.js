/**
 * Shows a live count of a ballot's votes, and lets one button mark everyone as voting yes.
 */

/** @param {HTMLElement} ballot contains a fieldset of radio buttons for each voter */
export function start(ballot) {
  const output = ballot.querySelector("[data-ballot-count]");
  const rows = [...ballot.querySelectorAll("fieldset")];

  const updateCount = () => {
    const votes = rows.map((row) => row.querySelector("input:checked")?.value ?? "");
    const countVotes = (value) => votes.filter((vote) => vote === value).length;
    output.textContent = `${countVotes("ja")} ja, ${countVotes("nej")} nej, ${countVotes("avstår")} avstår, ${countVotes("")} utan röst`;
  };

  ballot.addEventListener("change", updateCount);
  ballot.querySelector("[data-ballot-all]")?.addEventListener("click", (event) => {
    event.preventDefault();
    for (const row of rows) row.querySelector("input[value=ja]").checked = true;
    updateCount();
  });
  updateCount();
}
