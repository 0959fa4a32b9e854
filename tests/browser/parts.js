/**
 * Describes each part of the page by what axe's rules ask about it, with the words and the addresses
 * left out. Two parts with the same description get the same verdict, on any page and at any width.
 * Returns a description a line, and keeps their elements in `window.parts` for axe.
 */
(address) => {
  const TARGETS = "a[href], button, input:not([type=hidden]), select, textarea, summary, [tabindex]";
  const HEADINGS = "h1, h2, h3, h4, h5, h6, [role=heading]";
  const LANDMARKS = "main, header, footer, nav, aside, search, form, section, dialog, [role]";
  const NAMED_BY_CONTENT = `a, button, summary, label, legend, caption, th, ${HEADINGS}`;
  const POINTS = /^(for|headers|aria-(labelledby|describedby|controls|owns|details|errormessage|activedescendant))$/;
  const FREE = /^(id|name|value|href|src|srcset|action|formaction|form|list|title|alt|placeholder|datetime|aria-label)$/;
  const UNREAD = /^(class$|data-|(min|max)(length)?$|(rows|cols|size|width|height|d|points|viewBox|transform|[cr]?[xy]\d?)$)/;
  const SMALLEST = 24; // px of a target, or of the free space around it

  const once = (make) => {
    const made = new Map();
    return (e) => made.get(e) ?? made.set(e, make(e)).get(e);
  };
  const each = (items, say) => [...new Set([...items].map(say))].sort().join();
  const style = once((e) => getComputedStyle(e));
  const shown = once((e) => e.checkVisibility({ visibilityProperty: true })
    || style(e).display === "contents" || e.matches("option, optgroup, svg title, area"));
  const all = (selector, within = document) => [...within.querySelectorAll(selector)].filter(shown);
  const drawn = (e) => e.ownerSVGElement?.ariaHidden === "true" && !e.matches(TARGETS); // a line of an icon
  const speaks = (e) => [...e.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.data.trim());
  const pointedAt = (ids) => ids.trim().split(/\s+/).map((id) => document.getElementById(id));
  const wording = (e) => (e ? Boolean(e.textContent.trim()) : "missing");

  const attribute = ({ name, value }) => {
    if (UNREAD.test(name)) return "";
    if (POINTS.test(name)) return `${name}=${each(pointedAt(value), wording)}`;
    if (name === "href" && /^#./.test(value)) return `href=#${wording(document.getElementById(value.slice(1)))}`;
    return `${name}=${FREE.test(name) ? Boolean(value.trim()) : value}`;
  };
  const kind = once((e) => `${e.tagName}[${each(e.attributes, attribute)}]${speaks(e)}`);
  const role = (e) => `${e.tagName} ${e.getAttribute("role") ?? ""}`;

  // A landmark or a role is judged by all that it stands in; anything else by the outermost of them.
  const above = once((e) => (e ? [...above(e.parentElement), e] : []));
  const around = once((e) => above(e).filter((one) => one.matches(LANDMARKS)).map(role));
  const hidden = once((e) => `${e.closest("[aria-hidden]")?.ariaHidden} ${e.closest(TARGETS)?.tagName}`);
  const place = (e) => [
    around(e.parentElement).slice(0, e.matches(LANDMARKS) ? undefined : 1), hidden(e.parentElement), role(e.parentElement),
  ].join();
  const inside = (e) => {
    if (e.matches(NAMED_BY_CONTENT)) return each(all("*", e).filter((one) => !drawn(one)), kind);
    if (e.labels) return [...e.labels].map((label) => `${shown(label)} ${wording(label)}`).join();
    if (e.matches("dl, dl > div")) return [...e.children].map(role).filter((one, n, row) => one !== row[n - 1]).join();
    if (e.matches("ul, ol, table, [role], [aria-hidden]")) return each(e.children, role) + each(all(`${TARGETS}, td, [role]`, e), role);
    return "";
  };

  const ground = once((e) => {
    if (!e) return "";
    const own = [style(e).backgroundColor, style(e).backgroundImage, style(e).opacity].join();
    return (own === "rgba(0, 0, 0, 0),none,1" ? "" : own) + ground(e.parentElement);
  });
  const paint = (e) => {
    if (!speaks(e) && !e.matches(TARGETS)) return "";
    const { color, fontSize, fontWeight, textDecorationLine, display } = style(e);
    const amongWords = e.matches("a") && [display, textDecorationLine, style(e.parentElement).color];
    return ["paint", e.tagName, e.classList, e.matches(":disabled"), color, fontSize, fontWeight, amongWords, ground(e)].join();
  };
  const scrolls = (e) => /auto|scroll/.test(style(e).overflow)
    && (e.scrollWidth > e.clientWidth || e.scrollHeight > e.clientHeight)
    && `scrolls with ${each(all(TARGETS, e), role)}`;

  // Whether a target that is small or covered will do depends on where its neighbours lie.
  const boxes = new Map(all(TARGETS).filter((e) => e.tabIndex >= 0).map((e) => [e, e.getBoundingClientRect()]));
  const reach = ({ left, right, top, bottom, width, height }) => {
    if (Math.min(width, height) >= SMALLEST) return { left: left + 1, right: right - 1, top: top + 1, bottom: bottom - 1 };
    const [x, y] = [Math.max(SMALLEST - width, 0) / 2, Math.max(SMALLEST - height, 0) / 2];
    return { left: left - x, right: right + x, top: top - y, bottom: bottom + y };
  };
  const bar = once((e) => e && (style(e).position === "sticky" ? e : bar(e.parentElement))); // is scrolled past
  const reaches = [...boxes].map(([e, box]) => [e, reach(box)]);
  const meet = (a, b) => a.top < b.bottom && b.top < a.bottom && a.left < b.right && b.left < a.right;
  const crowded = (e) => {
    if (!boxes.has(e)) return "";
    const own = reach(boxes.get(e));
    const near = reaches.filter(([other, box]) => meet(own, box) && bar(other) === bar(e) && !other.contains(e) && !e.contains(other));
    const { left, top } = boxes.get(e);
    const where = (one) => {
      const box = boxes.get(one);
      return [role(one), style(one).display, ...[box.left - left, box.top - top, box.width, box.height].map((px) => px.toFixed(1))].join(" ");
    };
    return near.length ? `crowded ${where(e)} by ${each(near, ([other]) => where(other))}` : "";
  };

  // What only the whole page can break: the order of headings, and what there may be one of.
  const name = (e) => e.ariaLabel ?? pointedAt(e.getAttribute("aria-labelledby") ?? "-").map((one) => one?.textContent).join("");
  const twice = (items, say) => {
    const met = new Set();
    return items.filter((e) => met.size === met.add(say(e)).size);
  };
  const level = (e) => e?.ariaLevel ?? e?.tagName;
  const landmark = (e) => (e.getAttribute("role") ?? e.tagName.toLowerCase()).slice(0, 3); // nav, navigation
  const landmarks = all(LANDMARKS).filter((e) => name(e) || !e.matches("form:not([role]), section:not([role])"));
  const whole = [
    `${kind(document.documentElement)} ${kind(document.body)} ${Boolean(document.title.trim())}`,
    each(document.querySelectorAll("meta[name=viewport], meta[http-equiv]"), (e) => e.outerHTML),
    `${all("h1").length} H1 in ${all("main, [role=main]").length} main`,
    `frame ${all("header, footer, [role=banner], [role=contentinfo]").filter((e) => !e.closest("main")).map(role)}`,
    ...all(HEADINGS).map((e, n, row) => `${level(e)} after ${level(row[n - 1])}`),
    ...twice(landmarks, (e) => landmark(e) + name(e).trim().toLowerCase()).map((e) => `again ${role(e)} ${Boolean(name(e))}`),
    ...twice([...document.querySelectorAll("[id]")], (e) => e.id).map((e) => `again #${e.id} on ${address}`),
    ...all("[accesskey], iframe, table[summary], :is(a, button, p, li, td, th) img:not([alt=''])").map((e) => `${role(e)} on ${address}`),
  ];

  window.parts = new Map(whole.map((one) => [one, [document.documentElement]]));
  for (const e of all("*", document.body).filter((one) => !drawn(one))) {
    const markup = [place(e), kind(e), inside(e), scrolls(e)].join("|").replaceAll("\n", " ");
    for (const part of [markup, paint(e), crowded(e)].filter(Boolean)) {
      if (!window.parts.has(part)) window.parts.set(part, []);
      window.parts.get(part).push(e);
    }
  }
  return [...window.parts.keys()].join("\n");
}
