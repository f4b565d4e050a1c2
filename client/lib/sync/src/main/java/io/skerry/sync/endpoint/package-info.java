/// The interface between the sync engine and the trees that it synchronizes.
@NullMarked
package io.skerry.sync.endpoint;

import org.jspecify.annotations.NullMarked;
