/// Tests that this build works with the data and the peers of other releases.
@NullMarked
package io.skerry.testkit.release;

import org.jspecify.annotations.NullMarked;
