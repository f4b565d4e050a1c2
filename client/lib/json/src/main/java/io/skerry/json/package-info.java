/// The JSON form of the library's records, shared by all front ends.
@NullMarked
package io.skerry.json;

import org.jspecify.annotations.NullMarked;
