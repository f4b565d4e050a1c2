/// Declarations on the client API that Skerry reads at run time. They are not part of that API.
@NullMarked
package io.skerry.proto.annotation;

import org.jspecify.annotations.NullMarked;
