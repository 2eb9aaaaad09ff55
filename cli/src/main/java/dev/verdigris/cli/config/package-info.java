/// The `config` command, which validates and prints the configuration of a node.
@NullMarked
package dev.verdigris.cli.config;

import org.jspecify.annotations.NullMarked;
