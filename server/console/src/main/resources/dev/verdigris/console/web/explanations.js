// Why this node returns or leaves out each instance of a service.

import { answerCell } from "./answers.js";
import { div, li, span, strong, ul } from "./dom.js";
import { capitalize, dateTime, truncate } from "./format.js";
import { usePolled } from "./hooks.js";
import { empty, list, pending } from "./widgets.js";

/** @typedef {{ observer: string, subject: string, result: string, since: number, detail: string }} Observation */
/** @typedef {import("./answers.js").Answer & { node: string, id: string, observations: Observation[] }} Explanation */

const POLL_PAUSE_MS = 1000;
const DETAIL_CHARS_MAX = 120;

/** @type {import("./widgets.js").Column<Explanation>[]} */
const COLUMNS = [
  {
    name: "Answer",
    sortKey: (each) => Number(each.returned),
    cell: answerCell,
  },
  {
    name: "Instance",
    sortKey: (each) => each.id,
    cell: (each) => [strong("", each.id), div("small muted", each.node)],
  },
  {
    name: "Reason and observations",
    kind: "wide",
    cell: (each) => [div("", capitalize(each.reason)), ul("checks small", each.observations.map(observation))],
  },
];

/** @param {Observation} seen */
function observation({ observer, subject, result, since, detail }) {
  const time = since > 0 ? ` since ${dateTime(since)}` : "";
  return li(
    "",
    `${observer}: ${subject} ${result}`,
    span("muted", time, detail && ` – ${truncate(detail, DETAIL_CHARS_MAX)}`),
  );
}

/** @param {{ service: string, isShown: (each: Explanation) => boolean }} props `service` must not change */
export function Explanations({ service, isShown }) {
  /** @type {import("./hooks.js").Polled<Explanation[]>} */
  const { data, error } = usePolled(`../../v1/discovery/explain?service=${encodeURIComponent(service)}`, POLL_PAUSE_MS);
  if (!data || error) return pending(error);
  const shown = data.filter(isShown).sort((a, b) => Number(a.returned) - Number(b.returned));
  return shown.length > 0
    ? list(COLUMNS, shown, (each) => JSON.stringify([each.node, each.id]))
    : empty("search", "No matching instances", "Change the filters to see others.");
}
