/// Keeps files equal to what their templates render from a node's rows, and the programs that read
/// them up to date. The template language is in `dev.verdigris.script`. Start with
/// `TemplateGroup.step`, then `Installer`. See `docs/design/templates.md`.
///
/// The templates that share a command have one thread, which owns their state and blocks on the
/// node, the disk and the command. Each live query has a virtual thread.
@NullMarked
package dev.verdigris.templates;

import org.jspecify.annotations.NullMarked;
