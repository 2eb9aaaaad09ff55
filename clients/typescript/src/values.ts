import { VerdigrisError } from "./errors.js";

/** An SQL value. An INTEGER is a `bigint` only if a `number` cannot represent it exactly. */
export type Value = null | number | bigint | string | Uint8Array;
export type Row = Record<string, Value>;
export type Parameter = Value | boolean | Date;
/** Values for each `?`, or by name. A name without a prefix refers to `:name`. */
export type Params = readonly Parameter[] | Readonly<Record<string, Parameter>>;
export type Statement = string | readonly [sql: string, params: Params];

type Tagged = { $int: string } | { $real: string } | { $blob: string };
export type WireValue = null | boolean | number | string | Tagged;

/** Limits the number of arguments to `String.fromCharCode`. */
const SLICE_BYTES = 8192;
/** Matches the tokens that can look like a parameter, and captures those that are one. */
const SQL_TOKEN =
    /'[^']*'?|"[^"]*"?|`[^`]*`?|\[[^\]]*\]?|--[^\n]*|\/\*.*?(?:\*\/|$)|::|(\?\d*|[:@$](?:[\w$\x80-\uffff]|::)+)|[\w$\x80-\uffff]+/gs;

export function encodeStatement(statement: Statement): unknown {
    if (typeof statement === "string") {
        return statement;
    }
    if (!Array.isArray(statement) || typeof statement[0] !== "string") {
        throw new TypeError(
            "a statement must be a string or [sql, params], as in transact([[sql, params]])",
        );
    }
    const [sql, params] = statement;
    if (Array.isArray(params)) {
        return [sql, Array.from(params, encodeValue)];
    }
    if (Object.prototype.toString.call(params) !== "[object Object]") {
        throw new TypeError(
            `parameters must be an array or an object, but got ${params}`,
        );
    }
    requireValues(sql, params);
    const named = Object.entries(params).map(([name, value]) => [
        prefixed(name),
        encodeValue(value),
    ]);
    return [sql, Object.fromEntries(named)];
}

/** Rejects a parameter without a value, which a node would take as NULL. */
export function requireValues(sql: string, params: Params): void {
    const names = new Set(Object.keys(params).map(prefixed));
    const seen = new Set<string>();
    let count = 0;
    for (const [, parameter] of sql.matchAll(SQL_TOKEN)) {
        if (parameter === undefined) {
            continue;
        }
        if (/^\?\d/.test(parameter)) {
            count = Math.max(count, Number(parameter.slice(1)));
        } else if (parameter === "?" || !seen.has(parameter)) {
            count++;
        }
        seen.add(parameter);
        if (
            Array.isArray(params)
                ? count > params.length
                : !names.has(parameter)
        ) {
            throw new TypeError(
                `the parameter ${parameter} has no value; pass null for NULL`,
            );
        }
    }
}

function prefixed(name: string): string {
    return /^[:@$]/.test(name) ? name : `:${name}`;
}

/** Uses the format of SQLite's date functions, so that the values compare correctly. */
function encodeDate(date: Date): string {
    const year = date.getUTCFullYear();
    if (!(year >= 0 && year <= 9999)) {
        throw new RangeError(
            `the year ${year} is outside SQLite's range of 0 to 9999`,
        );
    }
    return date
        .toISOString()
        .replace("T", " ")
        .replace(/\.?0{0,3}Z$/, "");
}

function encodeValue(value: Parameter): WireValue {
    if (
        value === null ||
        typeof value === "string" ||
        typeof value === "boolean"
    ) {
        return value;
    }
    if (typeof value === "number") {
        if (Number.isNaN(value)) {
            throw new RangeError("SQLite cannot store NaN; pass null instead");
        }
        return Math.abs(value) > Number.MAX_SAFE_INTEGER
            ? { $real: String(value) }
            : value;
    }
    if (typeof value === "bigint") {
        if (BigInt.asIntN(64, value) !== value) {
            throw new RangeError(
                `the integer ${value} exceeds 64 bits; pass it as a string`,
            );
        }
        return { $int: String(value) };
    }
    if (value instanceof Uint8Array) {
        let binary = "";
        for (let start = 0; start < value.length; start += SLICE_BYTES) {
            binary += String.fromCharCode(
                ...value.subarray(start, start + SLICE_BYTES),
            );
        }
        return { $blob: btoa(binary) };
    }
    if (value instanceof Date) {
        return encodeDate(value);
    }
    const type = Object.prototype.toString.call(value);
    throw new TypeError(
        `unsupported parameter ${type}; pass null, a boolean, number, bigint, string, Date or Uint8Array`,
    );
}

export function decodeValue(value: WireValue): Value {
    if (value === null || typeof value !== "object") {
        return value as Value;
    }
    if ("$int" in value) {
        return BigInt(value.$int);
    }
    if ("$real" in value) {
        return Number(value.$real);
    }
    const binary = atob(value.$blob);
    return new Uint8Array(binary.length).map((_, index) =>
        binary.charCodeAt(index),
    );
}

export function decodeRow<R>(
    columns: readonly string[],
    values: readonly WireValue[],
): R {
    return Object.fromEntries(
        values.map((value, i) => [columns[i], decodeValue(value)]),
    ) as R;
}

/** Rejects a result in which one column would hide another. */
export function distinctColumns(node: string, columns: string[]): string[] {
    const repeated = columns.find(
        (name, index) => columns.indexOf(name) !== index,
    );
    if (repeated !== undefined) {
        const message = `the result has several columns named "${repeated}"; rename them with AS`;
        throw new VerdigrisError("duplicate_column", message, {
            node,
            status: 200,
        });
    }
    return columns;
}
