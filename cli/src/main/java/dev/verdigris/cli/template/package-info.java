/// The `template` command, which renders files from query results and keeps them up to date. Start
/// with `TemplateCommand`. The template engine is in the `templates` module.
@NullMarked
package dev.verdigris.cli.template;

import org.jspecify.annotations.NullMarked;
