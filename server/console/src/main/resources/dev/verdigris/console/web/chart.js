// A line chart of the last minutes.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { div, p, span, strong } from "./dom.js";
import { HISTORY_SECONDS } from "./status.js";
import { card } from "./widgets.js";

/** @typedef {import("./status.js").Sample} Sample */
/**
 * @typedef {object} ChartSpec
 * @property {string} title
 * @property {[field: keyof Sample, name: string][]} series at most two
 * @property {(value: number) => string} format
 * @property {string} emptyText
 */

// These have enough contrast in both themes.
const COLORS = ["#14a08c", "#8b7be8"];
const AXIS_COLOR = "#7b8a8c";
const GRID_COLOR = "#7b8a8c26";
const HEIGHT = 180;
const WINDOW_SECONDS_MIN = 60;

/** @param {{ spec: ChartSpec, samples: Sample[] }} props */
export function Chart({ spec, samples }) {
  const container = useRef(/** @type {HTMLDivElement | null} */ (null));
  const plot = useRef(/** @type {uPlot | null} */ (null));
  const [hovered, setHovered] = useState(/** @type {number | null} */ (null));

  useLayoutEffect(() => {
    const element = container.current;
    if (!element) return;
    const created = new uPlot(options(spec, element.clientWidth, setHovered), [[], [], []], element);
    const observer = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height: HEIGHT }));
    observer.observe(element);
    plot.current = created;
    return () => {
      observer.disconnect();
      created.destroy();
    };
  }, [spec]);
  useLayoutEffect(() => {
    const values = spec.series.map(([field]) => samples.map((sample) => sample[field] ?? null));
    plot.current?.setData([samples.map((sample) => sample.seconds), ...values]);
  }, [spec, samples]);

  /** @param {Sample} sample */
  const hasValue = (sample) => spec.series.some(([field]) => sample[field] !== undefined);
  const shown = hovered === null ? samples.findLast(hasValue) : samples[hovered];
  const legend = spec.series.map(([field, name], i) => {
    const value = shown?.[field];
    return span(`legend series-${i}`, span("muted", name), strong("", value === undefined ? "–" : spec.format(value)));
  });
  return card(
    spec.title,
    legend,
    div(
      "chart",
      div({ ref: container, role: "img", "aria-label": `Chart of the ${spec.title.toLowerCase()}` }),
      !samples.some(hasValue) && p("muted", spec.emptyText),
    ),
  );
}

/**
 * @param {ChartSpec} spec
 * @param {number} width
 * @param {(index: number | null) => void} onHover
 * @returns {uPlot.Options}
 */
function options({ series, format }, width, onHover) {
  const axis = {
    stroke: AXIS_COLOR,
    font: `11px ${getComputedStyle(document.body).fontFamily}`,
    ticks: { show: false },
  };
  return {
    width,
    height: HEIGHT,
    padding: [10, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    hooks: { setCursor: [(plot) => onHover(plot.cursor.idx ?? null)] },
    scales: {
      x: {
        range: ({ data: [times] }) => {
          const end = times[times.length - 1] ?? Date.now() / 1000;
          return [Math.max(end - HISTORY_SECONDS, Math.min(times[0] ?? end, end - WINDOW_SECONDS_MIN)), end];
        },
      },
      y: { range: (_plot, _min, max) => [0, Math.max(1, (max ?? 0) * 1.15)] },
    },
    axes: [
      {
        ...axis,
        size: 28,
        gap: 9,
        space: 90,
        grid: { show: false },
        values: (_plot, times) => times.map((time) => new Date(time * 1000).toLocaleTimeString("sv-SE")),
      },
      {
        ...axis,
        size: 64,
        space: 34,
        grid: { stroke: GRID_COLOR, width: 1 },
        values: (_plot, values) => values.map(format),
      },
    ],
    series: [
      {},
      ...series.map((_, i) => ({
        stroke: COLORS[i],
        fill: `${COLORS[i]}1a`,
        width: 1.75,
        // A value between two gaps has no line, so it needs a point.
        points: { show: false, size: 5, fill: COLORS[i], filter: isolatedValues },
      })),
    ],
  };
}

/**
 * @param {uPlot} plot
 * @param {number} series
 */
function isolatedValues(plot, series) {
  const values = Array.from(plot.data[series] ?? [], (value) => typeof value === "number");
  return values.flatMap((isSet, i) => (isSet && !values[i - 1] && !values[i + 1] ? [i] : []));
}
