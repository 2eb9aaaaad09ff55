// Preloaded into a command, this library rejects hard links as FAT and some network file systems do.
#include <errno.h>

int link(const char *existing, const char *created) {
  (void)existing;
  (void)created;
  errno = EPERM;
  return -1;
}
