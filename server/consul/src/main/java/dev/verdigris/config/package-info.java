/// The record of this module's configuration section. It stays in this package, which the server
/// module documents, because its name is released API.
@NullMarked
package dev.verdigris.config;

import org.jspecify.annotations.NullMarked;
