/// Process-level support for servers: startup and shutdown, logging, metrics, the status port and
/// fatal error handling.
@NullMarked
package io.skerry.daemon.runtime;

import org.jspecify.annotations.NullMarked;
