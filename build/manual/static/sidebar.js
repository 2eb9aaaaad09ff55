// Scrolls the navigation to the current page. `scrollIntoView` would also scroll the page itself.
"use strict";

addEventListener("DOMContentLoaded", () => {
  const sidebar = document.querySelector(".sidebar-scroll");
  const entry = sidebar?.querySelector(".current-page");
  if (!sidebar || !entry) return;
  const offset = entry.getBoundingClientRect().top - sidebar.getBoundingClientRect().top;
  sidebar.scrollBy({ top: offset - sidebar.clientHeight / 2, behavior: "instant" });
});
