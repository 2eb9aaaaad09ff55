/// Commands that operate on a node's database: `db` and its subcommands, `backup`, `restore`,
/// `reseed` and `import`. Most of them open the database file directly.
@NullMarked
package dev.verdigris.cli.db;

import org.jspecify.annotations.NullMarked;
