/// Runs a metadata server, a storage node and a worker in one process.
@NullMarked
package io.skerry.standalone;

import org.jspecify.annotations.NullMarked;
