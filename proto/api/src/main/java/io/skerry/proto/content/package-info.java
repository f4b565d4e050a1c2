/// Pure tests of whether files have been encrypted, on which clients and servers agree (ADR 0075).
@NullMarked
package io.skerry.proto.content;

import org.jspecify.annotations.NullMarked;
