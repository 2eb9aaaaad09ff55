import { VerdigrisError } from "./errors.js";

/** An SQL value. An INTEGER is a `bigint` only if a `number` cannot represent it exactly. */
export type Value = null | number | bigint | string | Uint8Array;
export type Row = Record<string, Value>;
export type Parameter = Value | boolean;
/** Values for each `?`, or by name. A name without a prefix refers to `:name`. */
export type Params = readonly Parameter[] | Readonly<Record<string, Parameter>>;
export type Statement = string | readonly [sql: string, params: Params];

type Tagged = { $int: string } | { $real: string } | { $blob: string };
export type WireValue = null | boolean | number | string | Tagged;

/** Limits the number of arguments to `String.fromCharCode`. */
const SLICE_BYTES = 8192;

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
    const named = Object.entries(params).map(([name, value]) => [
        /^[:@$]/.test(name) ? name : `:${name}`,
        encodeValue(value),
    ]);
    return [sql, Object.fromEntries(named)];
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
    const type = Object.prototype.toString.call(value);
    throw new TypeError(
        `unsupported parameter ${type}; pass null, a boolean, number, bigint, string or Uint8Array`,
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
