// Finds the parts of a page that a user cannot read at the current width.

/**
 * Runs in the page, so it uses nothing else of this module.
 * @returns {string[]} a description of each fault
 */
export function findLayoutFaults() {
  // The cells of a query result scroll sideways, and open in a panel. Charts draw themselves.
  const exempt = ".grid, .uplot, .skip, noscript";
  const width = document.documentElement.clientWidth;
  const faults = [];
  if (document.documentElement.scrollWidth > width) faults.push("the page scrolls sideways");

  const headerRows = width < 1140 ? 2 : 1;
  const headerHeight = document.querySelector(".top")?.clientHeight ?? 0;
  if (headerHeight > headerRows * 56) faults.push(`the header is ${headerHeight} px high`);

  /** @type {(box: DOMRect, parent: Element | null) => boolean} */
  const isCutOff = (box, parent) => {
    if (!parent) return box.left < -1 || box.right > width + 1;
    const { left, right } = parent.getBoundingClientRect();
    const isBoundary = parent.matches("td, th") || getComputedStyle(parent).overflowX !== "visible";
    return (isBoundary && (box.left < left - 1 || box.right > right + 1)) || isCutOff(box, parent.parentElement);
  };
  const range = document.createRange();
  const walker = document.createTreeWalker(document.body);
  while (walker.nextNode()) {
    const node = walker.currentNode;
    const isContent = node instanceof Element ? node.matches("input, textarea, button") : node instanceof Text;
    if (!isContent || node.parentElement?.closest(exempt)) continue;
    range.selectNode(node);
    const box = range.getBoundingClientRect();
    if (box.width > 0 && isCutOff(box, node.parentElement))
      faults.push(`cut off: ${node.textContent || node.nodeName}`);
  }
  return faults;
}
