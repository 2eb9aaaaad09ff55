// Shows which node wrote each cell of a row.

import { useEffect, useState } from "preact/hooks";
import { ApiError, call } from "./api.js";
import { dd, div, dl, dt, h2, li, p, span, ul } from "./dom.js";
import { count, dateTime, plural } from "./format.js";
import { useNodeNames } from "./node-names.js";
import { pending } from "./widgets.js";

/** @typedef {{ actor_id: string, local: boolean, address: string | null, version: number, time: string | null }} Write */
/** @typedef {{ column: string, column_version: number, written_by: Write | null }} Cell */
/** @typedef {{ deleted_by: Write | null, cells: Cell[] }} RowWriters */

/**
 * @param {object} props
 * @param {string} props.route identifies the row
 * @param {string} props.column the selected column
 * @param {unknown} props.revision changes whenever the row does
 */
export function Blame({ route, column, revision }) {
  const [{ row, error }, setState] = useState(/** @type {{ row?: RowWriters, error?: ApiError }} */ ({}));
  const nameOf = useNodeNames();
  useEffect(() => {
    let isCurrent = true;
    call(route).then(
      (data) => isCurrent && setState({ row: /** @type {RowWriters} */ (data) }),
      (thrown) => isCurrent && setState({ error: ApiError.from(thrown) }),
    );
    return () => {
      isCurrent = false;
    };
  }, [route, revision]);
  if (!row) return pending(error);

  /** @param {Write} write */
  const writer = (write) => nameOf(write.actor_id) ?? write.address ?? write.actor_id.slice(0, 8);
  /** @param {Write} write */
  const time = (write) => (write.time ? dateTime(write.time) : "No longer known");
  const cell = row.cells.find((each) => each.column === column);
  const write = row.deleted_by ?? cell?.written_by;
  const others = row.cells.filter((each) => each !== cell);
  return div(
    "blame",
    h2("", row.deleted_by ? "Deleted by" : "Written by"),
    write
      ? dl(
          "",
          [dt("", "Node"), dd("", writer(write), write.local && span("muted", " (this node)"))],
          [dt("", "Time"), dd("", time(write))],
          [dt("", "Actor ID"), dd("mono", write.actor_id)],
          [dt("", "Version"), dd("", count(write.version))],
          cell && [dt("", "Written"), dd("", plural(cell.column_version, "time"))],
        )
      : p(
          "muted",
          cell
            ? "No node has written this cell, so it shows the column's default."
            : "Key columns and generated columns have no writer of their own.",
        ),
    others.length > 0 && [
      h2("", "Other cells of the row"),
      ul(
        "",
        others.map(({ column: name, written_by: by }) =>
          li("", span("mono", name), span("", by ? writer(by) : "Default"), span("muted", by && time(by))),
        ),
      ),
    ],
  );
}
