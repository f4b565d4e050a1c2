/// The interface between the sync engine and the trees that it synchronizes.
@NullMarked
package io.skerry.sync.internal.endpoint;

import org.jspecify.annotations.NullMarked;
