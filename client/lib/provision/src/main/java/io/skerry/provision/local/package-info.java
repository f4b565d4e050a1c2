/// The directory of a cluster whose nodes share one machine, such as a standalone server.
@NullMarked
package io.skerry.provision.local;

import org.jspecify.annotations.NullMarked;
