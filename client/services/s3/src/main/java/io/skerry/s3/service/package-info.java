/// Runs the gateway as a service: its listen address and certificate, identity and status port.
@NullMarked
package io.skerry.s3.service;

import org.jspecify.annotations.NullMarked;
