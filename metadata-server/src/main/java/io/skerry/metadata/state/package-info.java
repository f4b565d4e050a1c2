/// Abstractions for reading and changing metadata: the state reader, the overlay that commands
/// write to, the resulting changes, and command outcomes. Uses no I/O, clocks or threads.
@NullMarked
package io.skerry.metadata.state;

import org.jspecify.annotations.NullMarked;
