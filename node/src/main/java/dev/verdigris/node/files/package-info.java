/// Reading and watching the files that operators write, such as schema files and certificates.
///
/// [TextFile] decodes a file, [FileProblem] describes an I/O error, and [FileWatcher] polls for
/// changes. A `FileWatcher` is confined to one thread; the other classes are stateless.
@NullMarked
package dev.verdigris.node.files;

import org.jspecify.annotations.NullMarked;
