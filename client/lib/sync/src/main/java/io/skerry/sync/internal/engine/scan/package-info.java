/// Finds the differences between the two sides, within the selection and the ignore rules.
@NullMarked
package io.skerry.sync.internal.engine.scan;

import org.jspecify.annotations.NullMarked;
