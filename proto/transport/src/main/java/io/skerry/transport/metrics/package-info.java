/// Measurements that servers and mounts take without loading a metrics library.
@NullMarked
package io.skerry.transport.metrics;

import org.jspecify.annotations.NullMarked;
