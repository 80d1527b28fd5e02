"""The one source of both clients. The build derives `varve._blocking` from this package."""
