/**
 * Shows a live count of a ballot's votes, and lets one button mark everyone as voting yes.
 */
import { query } from "../core/dom.js";

/** @param {HTMLElement} ballot contains a fieldset of radio buttons for each voter */
export function start(ballot) {
  const output = query(ballot, "[data-ballot-count]");
  const rows = [...ballot.querySelectorAll("fieldset")];

  const updateCount = () => {
    const votes = rows.map((row) => query(row, ":checked", HTMLInputElement)?.value ?? "");
    const countVotes = (value) => votes.filter((vote) => vote === value).length;
    output.textContent = `${countVotes("ja")} ja, ${countVotes("nej")} nej, ${countVotes("avstår")} avstår, ${countVotes("")} utan röst`;
  };

  ballot.addEventListener("change", updateCount);
  query(ballot, "[data-ballot-all]")?.addEventListener("click", (event) => {
    event.preventDefault();
    for (const row of rows) query(row, "[value=ja]", HTMLInputElement).checked = true;
    updateCount();
  });
  updateCount();
}
