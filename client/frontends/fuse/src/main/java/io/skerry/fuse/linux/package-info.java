/// Linux bindings built on the foreign function API and `/proc`: mounting, `/dev/fuse` I/O,
/// connection abort, and thread and group information. Does not interpret FUSE messages.
@NullMarked
package io.skerry.fuse.linux;

import org.jspecify.annotations.NullMarked;
