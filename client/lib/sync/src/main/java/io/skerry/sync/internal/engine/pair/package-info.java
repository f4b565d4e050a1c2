/// What all parts of a pass share: the two endpoints, the options, progress and content hashes.
@NullMarked
package io.skerry.sync.internal.engine.pair;

import org.jspecify.annotations.NullMarked;
