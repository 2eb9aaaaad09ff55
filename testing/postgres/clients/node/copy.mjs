// Rows of `place` in the three formats of COPY, byte for byte as PostgreSQL writes them.

/** @typedef {{ shelf: string, level: number, item: number | null }} Place */

/** @type {Record<string, (places: Place[]) => Buffer>} */
export const formats = {
    text: (places) => lines(places, '\t', '\\N', escaped),
    csv: (places) => lines(places, ',', '', quoted),
    binary,
};

/**
 * @param {Place[]} places
 * @param {string} between
 * @param {string} none what stands for NULL
 * @param {(text: string) => string} write
 */
function lines(places, between, none, write) {
    const line = (/** @type {Place} */ { shelf, level, item }) =>
        [write(shelf), level, item ?? none].join(between) + '\n';
    return Buffer.from(places.map(line).join(''));
}

/** @param {string} text */
function escaped(text) {
    return text.replaceAll('\\', '\\\\').replaceAll('\t', '\\t').replaceAll('\n', '\\n');
}

/** @param {string} text */
function quoted(text) {
    return text === '' || /[",\n\r]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** @param {Place[]} places */
function binary(places) {
    const header = Buffer.from('PGCOPY\n\xff\r\n\0\0\0\0\0\0\0\0\0', 'latin1');
    const rows = places.flatMap(({ shelf, level, item }) => [
        int16(3),
        ...field(Buffer.from(shelf)),
        ...field(int64(level)),
        ...(item === null ? [int32(-1)] : field(int64(item))),
    ]);
    return Buffer.concat([header, ...rows, int16(-1)]);
}

/** @param {Buffer} value */
function field(value) {
    return [int32(value.length), value];
}

/** @param {number} value */
function int16(value) {
    const bytes = Buffer.alloc(2);
    bytes.writeInt16BE(value);
    return bytes;
}

/** @param {number} value */
function int32(value) {
    const bytes = Buffer.alloc(4);
    bytes.writeInt32BE(value);
    return bytes;
}

/** @param {number} value */
function int64(value) {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64BE(BigInt(value));
    return bytes;
}
