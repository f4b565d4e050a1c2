/// Rows of wrapped encryption keys and cluster secrets, and the progress of their rotation.
@NullMarked
package io.skerry.metadata.model.keys;

import org.jspecify.annotations.NullMarked;
