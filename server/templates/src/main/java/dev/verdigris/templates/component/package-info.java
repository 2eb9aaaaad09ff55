/// Templates as a component of the server: the `[[templates]]` section, their status, and the
/// adapter that queries the node in-process. Start with [TemplatesComponent]. Templates render on
/// the platform threads of `LiveTemplates`.
@NullMarked
package dev.verdigris.templates.component;

import org.jspecify.annotations.NullMarked;
