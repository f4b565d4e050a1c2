/// Tests of signing in through an identity provider, and their fixture.
@NullMarked
package io.skerry.testkit.signon;

import org.jspecify.annotations.NullMarked;
