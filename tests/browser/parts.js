/**
 * Describes each part of the page by the properties that axe's rules check, without texts and URLs. Two
 * parts with the same description get the same verdict, on any page and at any width. Returns one
 * description per line, and keeps their elements in `window.parts` for axe.
 */
(url) => {
  const TARGETS = "a[href], button, input:not([type=hidden]), select, textarea, summary, [tabindex]";
  const HEADINGS = "h1, h2, h3, h4, h5, h6, [role=heading]";
  const LANDMARKS = "main, header, footer, nav, aside, search, form, section, dialog, [role]";
  const NAMED_BY_CONTENT = `a, button, summary, label, legend, caption, th, ${HEADINGS}`;
  const ID_REFERENCES =
    /^(for|headers|aria-(labelledby|describedby|controls|owns|details|errormessage|activedescendant))$/;
  const FREE_TEXT =
    /^(id|name|value|href|src|srcset|action|formaction|form|list|title|alt|placeholder|datetime|aria-label)$/;
  const IGNORED =
    /^(class$|data-|(min|max)(length)?$|(rows|cols|size|width|height|d|points|viewBox|transform|[cr]?[xy]\d?)$)/;
  const MIN_TARGET_PX = 24; // of a target, or of the free space around it

  const memoize = (compute) => {
    const cache = new Map();
    return (e) => cache.get(e) ?? cache.set(e, compute(e)).get(e);
  };
  const describeSet = (items, describe) => [...new Set([...items].map(describe))].sort().join();
  const style = memoize((e) => getComputedStyle(e));
  const isShown = memoize(
    (e) =>
      e.checkVisibility({ visibilityProperty: true }) ||
      style(e).display === "contents" ||
      e.matches("option, optgroup, svg title, area"),
  );
  const findShown = (selector, within = document) => [...within.querySelectorAll(selector)].filter(isShown);
  const isIconShape = (e) => e.ownerSVGElement?.ariaHidden === "true" && !e.matches(TARGETS); // a line of an icon
  const hasOwnText = (e) => [...e.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.data.trim());
  const resolveIds = (ids) =>
    ids
      .trim()
      .split(/\s+/)
      .map((id) => document.getElementById(id));
  const describeText = (e) => (e ? Boolean(e.textContent.trim()) : "missing");

  const describeAttribute = ({ name, value }) => {
    if (IGNORED.test(name)) return "";
    if (ID_REFERENCES.test(name)) return `${name}=${describeSet(resolveIds(value), describeText)}`;
    if (name === "href" && /^#./.test(value)) return `href=#${describeText(document.getElementById(value.slice(1)))}`;
    return `${name}=${FREE_TEXT.test(name) ? Boolean(value.trim()) : value}`;
  };
  const describeElement = memoize(
    (e) => `${e.tagName}[${describeSet(e.attributes, describeAttribute)}]${hasOwnText(e)}`,
  );
  const role = (e) => `${e.tagName} ${e.getAttribute("role") ?? ""}`;

  // A landmark or role is judged by all the landmarks around it; anything else by the outermost one.
  const ancestry = memoize((e) => (e ? [...ancestry(e.parentElement), e] : []));
  const enclosingLandmarks = memoize((e) =>
    ancestry(e)
      .filter((ancestor) => ancestor.matches(LANDMARKS))
      .map(role),
  );
  const describeHiding = memoize((e) => `${e.closest("[aria-hidden]")?.ariaHidden} ${e.closest(TARGETS)?.tagName}`);
  const describeContext = (e) =>
    [
      enclosingLandmarks(e.parentElement).slice(0, e.matches(LANDMARKS) ? undefined : 1),
      describeHiding(e.parentElement),
      role(e.parentElement),
    ].join();
  const describeContent = (e) => {
    if (e.matches(NAMED_BY_CONTENT))
      return describeSet(
        findShown("*", e).filter((child) => !isIconShape(child)),
        describeElement,
      );
    if (e.labels) return [...e.labels].map((label) => `${isShown(label)} ${describeText(label)}`).join();
    if (e.matches("dl, dl > div"))
      return [...e.children]
        .map(role)
        .filter((childRole, n, row) => childRole !== row[n - 1])
        .join();
    if (e.matches("ul, ol, table, [role], [aria-hidden]"))
      return describeSet(e.children, role) + describeSet(findShown(`${TARGETS}, td, [role]`, e), role);
    return "";
  };

  const describeBackground = memoize((e) => {
    if (!e) return "";
    const own = [style(e).backgroundColor, style(e).backgroundImage, style(e).opacity].join();
    return (own === "rgba(0, 0, 0, 0),none,1" ? "" : own) + describeBackground(e.parentElement);
  });
  const describePaint = (e) => {
    if (!hasOwnText(e) && !e.matches(TARGETS)) return "";
    const { color, fontSize, fontWeight, textDecorationLine, display } = style(e);
    const linkStyle = e.matches("a") && [display, textDecorationLine, style(e.parentElement).color];
    return [
      "paint",
      e.tagName,
      e.classList,
      e.matches(":disabled"),
      color,
      fontSize,
      fontWeight,
      linkStyle,
      describeBackground(e),
    ].join();
  };
  const describeScrolling = (e) =>
    /auto|scroll/.test(style(e).overflow) &&
    (e.scrollWidth > e.clientWidth || e.scrollHeight > e.clientHeight) &&
    `scrolls with ${describeSet(findShown(TARGETS, e), role)}`;

  // Whether a small or covered target passes depends on the positions of its neighbours.
  const boxes = new Map(
    findShown(TARGETS)
      .filter((e) => e.tabIndex >= 0)
      .map((e) => [e, e.getBoundingClientRect()]),
  );
  const hitArea = ({ left, right, top, bottom, width, height }) => {
    if (Math.min(width, height) >= MIN_TARGET_PX)
      return { left: left + 1, right: right - 1, top: top + 1, bottom: bottom - 1 };
    const [x, y] = [Math.max(MIN_TARGET_PX - width, 0) / 2, Math.max(MIN_TARGET_PX - height, 0) / 2];
    return { left: left - x, right: right + x, top: top - y, bottom: bottom + y };
  };
  const stickyAncestor = memoize((e) => e && (style(e).position === "sticky" ? e : stickyAncestor(e.parentElement))); // other content scrolls past it
  const hitAreas = [...boxes].map(([e, box]) => [e, hitArea(box)]);
  const overlaps = (a, b) => a.top < b.bottom && b.top < a.bottom && a.left < b.right && b.left < a.right;
  const describeCrowding = (e) => {
    if (!boxes.has(e)) return "";
    const own = hitArea(boxes.get(e));
    const near = hitAreas.filter(
      ([other, box]) =>
        overlaps(own, box) && stickyAncestor(other) === stickyAncestor(e) && !other.contains(e) && !e.contains(other),
    );
    const { left, top } = boxes.get(e);
    const describeBox = (target) => {
      const box = boxes.get(target);
      return [
        role(target),
        style(target).display,
        ...[box.left - left, box.top - top, box.width, box.height].map((px) => px.toFixed(1)),
      ].join(" ");
    };
    return near.length ? `crowded ${describeBox(e)} by ${describeSet(near, ([other]) => describeBox(other))}` : "";
  };

  // Rules for the whole page: the order of headings, and things that must be unique.
  const name = (e) =>
    e.ariaLabel ??
    resolveIds(e.getAttribute("aria-labelledby") ?? "-")
      .map((label) => label?.textContent)
      .join("");
  const findDuplicates = (items, describe) => {
    const seen = new Set();
    return items.filter((e) => seen.size === seen.add(describe(e)).size);
  };
  const level = (e) => e?.ariaLevel ?? e?.tagName;
  const landmark = (e) => (e.getAttribute("role") ?? e.tagName.toLowerCase()).slice(0, 3); // nav, navigation
  const landmarks = findShown(LANDMARKS).filter((e) => name(e) || !e.matches("form:not([role]), section:not([role])"));
  const pageFacts = [
    `${describeElement(document.documentElement)} ${describeElement(document.body)} ${Boolean(document.title.trim())}`,
    describeSet(document.querySelectorAll("meta[name=viewport], meta[http-equiv]"), (e) => e.outerHTML),
    `${findShown("h1").length} H1 in ${findShown("main, [role=main]").length} main`,
    `frame ${findShown("header, footer, [role=banner], [role=contentinfo]")
      .filter((e) => !e.closest("main"))
      .map(role)}`,
    ...findShown(HEADINGS).map((e, n, row) => `${level(e)} after ${level(row[n - 1])}`),
    ...findDuplicates(landmarks, (e) => landmark(e) + name(e).trim().toLowerCase()).map(
      (e) => `again ${role(e)} ${Boolean(name(e))}`,
    ),
    ...findDuplicates([...document.querySelectorAll("[id]")], (e) => e.id).map((e) => `again #${e.id} on ${url}`),
    ...findShown("[accesskey], iframe, table[summary], :is(a, button, p, li, td, th) img:not([alt=''])").map(
      (e) => `${role(e)} on ${url}`,
    ),
  ];

  window.parts = new Map(pageFacts.map((fact) => [fact, [document.documentElement]]));
  for (const e of findShown("*", document.body).filter((element) => !isIconShape(element))) {
    const markup = [describeContext(e), describeElement(e), describeContent(e), describeScrolling(e)]
      .join("|")
      .replaceAll("\n", " ");
    for (const part of [markup, describePaint(e), describeCrowding(e)].filter(Boolean)) {
      if (!window.parts.has(part)) window.parts.set(part, []);
      window.parts.get(part).push(e);
    }
  }
  return [...window.parts.keys()].join("\n");
};
