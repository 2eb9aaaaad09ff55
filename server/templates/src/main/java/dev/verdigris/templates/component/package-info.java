/// Templates as a component of the server: the `[[templates]]` section, their status, and the
/// adapter that queries the node in-process. Start with [TemplatesComponent]. Each template renders
/// on a platform thread of its own.
@NullMarked
package dev.verdigris.templates.component;

import org.jspecify.annotations.NullMarked;
