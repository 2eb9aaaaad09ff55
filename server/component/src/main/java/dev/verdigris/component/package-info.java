/// The contract between the server and its components.
///
/// Start with [ComponentType], which declares a configuration section and creates a [Component]
/// from it. A component reaches the node through its [ComponentContext]. To add one, implement the
/// two interfaces in a module of its own, and add the type to `dev.verdigris.config.Components`.
@NullMarked
package dev.verdigris.component;

import org.jspecify.annotations.NullMarked;
