/// The write path: fills chunks, uploads them and commits them to a file. Start at [ContentWriter].
@NullMarked
package io.skerry.client.internal.write;

import org.jspecify.annotations.NullMarked;
