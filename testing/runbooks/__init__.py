"""The procedures of the operations manual. See README.md."""
