/// Runs the server programs of an installation in separate JVMs.
@NullMarked
package io.skerry.provision.launch;

import org.jspecify.annotations.NullMarked;
