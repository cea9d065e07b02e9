/**
 * Evaluated in a page, returns everything that a reader can't see properly: text that is cut off, covered or outside the window, or
 * overlaps other text, and buttons that can't be clicked. Messages on their way and the diagram at the bottom may cross. On a phone, the
 * reader scrolls to what is below the heading of the story.
 */
export const UNSEEN = `(() => {
  const found = [];
  const within = (a, b) => a.left >= b.left - 1 && a.right <= b.right + 1 && a.top >= b.top - 1 && a.bottom <= b.bottom + 1;
  const page = { left: 0, top: 0, right: innerWidth, bottom: innerHeight };
  const texts = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
    const parent = node.parentElement;
    if (node.data.trim() === "" || parent.closest("script, style, title, .lanes, .extras, [pointer-events=none], .compact > .story > :not(h1)") !== null) continue;
    const range = document.createRange();
    range.selectNodeContents(node);
    const name = JSON.stringify(node.data.trim());
    const clip = parent.closest(".story, .world, main, header") ?? document.body;
    const frame = parent.previousElementSibling?.tagName === "rect" ? parent.previousElementSibling : parent.closest(".card");
    for (const { left, right, top, bottom, width, height } of range.getClientRects()) {
      if (width === 0 || height === 0) continue;
      // A line is higher than its letters.
      const box = { left, right, top: top + height * 0.2, bottom: bottom - height * 0.2 };
      if (!within(box, page)) found.push(name + " is outside the window");
      else if (!within(box, clip.getBoundingClientRect())) found.push(name + " is cut off");
      else if (frame !== null && !within(box, frame.getBoundingClientRect())) found.push(name + " leaves its frame");
      else {
        const top = document.elementFromPoint((box.left + box.right) / 2, (box.top + box.bottom) / 2);
        const isOwn = top !== null && (top.contains(parent) || parent.contains(top) || top.parentElement?.contains(parent));
        if (!isOwn) found.push(name + " is covered by " + (top?.outerHTML.slice(0, 80) ?? "nothing"));
      }
      for (const other of texts)
        if (Math.min(box.right, other.right) - Math.max(box.left, other.left) > 1 && Math.min(box.bottom, other.bottom) - Math.max(box.top, other.top) > 1)
          found.push(name + " overlaps " + other.name);
      texts.push({ ...box, name });
    }
  }
  for (const button of document.querySelectorAll("button")) {
    const box = button.getBoundingClientRect();
    if (box.width === 0 || button.closest(".compact > .story, .extras") !== null) continue;
    const top = document.elementFromPoint((box.left + box.right) / 2, (box.top + box.bottom) / 2);
    if (!within(box, page) || !button.contains(top)) found.push("the button " + JSON.stringify(button.textContent || button.title) + " can't be clicked");
  }
  return [...new Set(found)];
})()`;
