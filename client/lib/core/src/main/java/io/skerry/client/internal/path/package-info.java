/// Parses and validates paths and converts them to file references.
@NullMarked
package io.skerry.client.internal.path;

import org.jspecify.annotations.NullMarked;
