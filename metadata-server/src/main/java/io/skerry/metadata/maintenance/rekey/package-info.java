/// Completes namespace key rotations: rewraps file keys, then drops the retired keys.
@NullMarked
package io.skerry.metadata.maintenance.rekey;

import org.jspecify.annotations.NullMarked;
