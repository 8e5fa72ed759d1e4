// Conformance of the calls on files.
#include "cases.h"
#include <dirent.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/uio.h>
#include <sys/xattr.h>
#include <utime.h>

static struct stat status;

CASE(contents) {
  SHOW(open("a", O_RDONLY));
  int file = SHOW(open("a", O_CREAT | O_RDWR, 0666));
  SHOW(open("a", O_CREAT | O_EXCL, 0666));
  SHOW(open("a", O_DIRECTORY));
  SHOW(open(".", O_WRONLY));
  SHOW(writev(file, (struct iovec[]){{"ab", 2}, {"", 0}, {"cde", 3}}, 3));
  SHOW(pwrite(file, "z", 1, 9));
  SHOW(pwrite(file, "z", 1, -1));
  SHOW(syscall(SYS_write, file, 8, 1));
  SHOW(lseek(file, 0, SEEK_CUR));
  SHOW(lseek(file, -11, SEEK_END));
  SHOW(lseek(file, 10, SEEK_DATA));
  SHOW(ftruncate(file, 3));
  SHOW(ftruncate(file, -1));
  SHOW(fallocate(file, 0, 0, 6));
  int appender = open("a", O_WRONLY | O_APPEND | O_DSYNC), reader = open("a", O_RDONLY);
  SHOW(pwrite(appender, "end", 3, 0));
  SHOW(read(appender, buffer, 1));
  SHOW(write(reader, "x", 1));
  SHOW(ftruncate(reader, 0));
  SHOW(fsync(file));
  SHOW(fsync(99));
  int copy = creat("b", 0666);
  SHOW(sendfile(copy, reader, &(off_t){1}, 100));
  SHOW(copy_file_range(reader, NULL, copy, NULL, 2, 0));
  show_file("b");
  SHOW(unlink("a"));
  SHOW(write(appender, "!", 1));
  show_read(reader, 100);
  SHOW(write(open("/dev/full", O_WRONLY), "x", 1));
  show_read(open("/dev/zero", O_RDONLY), 3);
}

CASE(names) {
  SHOW(mkdir("d/e", 0777));
  SHOW(mkdir("d/", 0777));
  SHOW(mkdir("d", 0777));
  put_file("d/f", "text");
  int folder = open("d", O_RDONLY), file = open("d/f", O_WRONLY);
  SHOW(rmdir("d"));
  SHOW(unlink("d"));
  SHOW(rmdir("d/f"));
  SHOW(rename("d", "d/e"));
  SHOW(rename("d", "e"));
  SHOW(write(file, "T", 1));
  SHOW(linkat(folder, "f", AT_FDCWD, "hard", 0));
  SHOW(link("e", "x"));
  SHOW(symlink("e/f", "soft"));
  SHOW(symlink("loop", "loop"));
  SHOW(readlink("soft", buffer, 2));
  SHOW(readlink("hard", buffer, 9));
  SHOW(open("soft", O_NOFOLLOW));
  SHOW(renameat2(AT_FDCWD, "soft", AT_FDCWD, "hard", RENAME_NOREPLACE));
  const char *paths[] = {"soft", "hard", "loop", "e/../e/./f", "hard/", "hard/x", "d/..", "", "e"};
  for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) show_file(paths[i]);
  SHOW(mkdir(memset(buffer, 'x', 256), 0777));
  struct dirent **entries;
  for (int count = scandir(".", &entries, NULL, alphasort), i = 0; i < count; i++)
    show(entries[i]->d_name, entries[i]->d_type);
  SHOW(chdir("hard"));
  SHOW(fchdir(folder));
  puts(strrchr(getcwd(buffer, 4096), '/'));
  SHOW(syscall(SYS_getcwd, buffer, 1));
}

CASE(attributes) {
  int file = creat("a", 0666);
  SHOW(access("a", X_OK));
  SHOW(chmod("a", 0750));
  SHOW(chmod("b", 0750));
  SHOW(access("a", X_OK));
  SHOW(link("a", "b"));
  SHOW(futimens(file, (struct timespec[]){{1, 2}, {3, 4}}));
  SHOW(utimensat(AT_FDCWD, "b", (struct timespec[]){{0, UTIME_OMIT}, {5, 6}}, 0));
  SHOW(futimens(file, (struct timespec[]){{1, -2}, {3, 4}}));
  SHOW(stat("b", &status));
  printf("%o %ld %ld %ld.%ld\n", status.st_mode, status.st_nlink, status.st_atime, status.st_mtime,
         status.st_mtim.tv_nsec);
  SHOW(write(file, "x", 1));
  struct statx extended;
  SHOW(statx(file, "", AT_EMPTY_PATH, STATX_BASIC_STATS, &extended));
  SHOW(extended.stx_ino == status.st_ino && extended.stx_size == 1);
  SHOW(labs(time(NULL) - (long)extended.stx_mtime.tv_sec) < 60);
  SHOW(isatty(file));
}

CASE(locks) {
  int one = open("a", O_CREAT | O_RDWR, 0666), other = open("a", O_RDWR);
  SHOW(flock(one, LOCK_SH));
  SHOW(flock(other, LOCK_EX | LOCK_NB));
  SHOW(flock(other, LOCK_SH | LOCK_NB));
  SHOW(flock(other, 0));
  struct flock range = {.l_type = F_WRLCK, .l_start = 10, .l_len = 10};
  SHOW(fcntl(one, F_SETLK, &range));
  SHOW(fcntl(other, F_OFD_SETLK, &range));
  SHOW(fcntl(open("a", O_RDONLY), F_SETLK, &range));
  SHOW(fcntl(one, F_SETLK, &(struct flock){.l_type = F_UNLCK, .l_len = 15}));
  SHOW(fcntl(other, F_OFD_GETLK, &range));
  printf("%ld %ld %d\n", range.l_start, range.l_len, range.l_pid == getpid());
  pid_t child = fork();
  if (child == 0) _exit(fcntl(one, F_SETLK, &range) < 0 ? errno : 0);
  SHOW(status_of(child));
  child = fork();
  if (child == 0) _exit(fcntl(one, F_SETLKW, &range));
  close(other);
  SHOW(status_of(child));
}

CASE(memory) {
  int file = open("a", O_CREAT | O_RDWR, 0666), both = PROT_READ | PROT_WRITE;
  SHOW(ftruncate(file, 1L << 30));
  SHOW(mmap(NULL, 0, both, MAP_SHARED, file, 0));
  SHOW(mmap(NULL, 1, both, MAP_SHARED, file, 1));
  SHOW(mmap(NULL, 1, both, MAP_SHARED, 99, 0));
  SHOW(mmap(NULL, 1, both, MAP_SHARED, open("a", O_RDONLY), 0));
  char *shared = mmap(NULL, 4096, PROT_READ, MAP_SHARED, file, 0), *own = mmap(NULL, 4096, both, MAP_PRIVATE, file, 0);
  SHOW(pwrite(file, "abc", 3, 0));
  SHOW(mprotect(shared, 4096, both));
  own[0] = 'O';
  shared = mremap(shared, 4096, 8192, MREMAP_MAYMOVE);
  shared[1] = 'S';
  printf("%s %s\n", shared, own);
  show_read(file, 4);
  SHOW(msync(shared, 8192, MS_SYNC));
  SHOW(msync(shared + 1, 1, MS_SYNC));
  SHOW(ftruncate(file, 4));
  close(file);
  pid_t child = fork();
  if (child == 0) _exit(shared[4096]);
  SHOW(status_of(child));
  shared[3] = '!';
  SHOW(munmap(shared, 8192));
  SHOW(mprotect(shared, 4096, both));
  show_file("a");
  char *zeros = mmap(NULL, 4096, both, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  zeros[0] = 1;
  SHOW(madvise(zeros, 4096, MADV_DONTNEED));
  SHOW(zeros[0]);
}

static const char *link_to(int descriptor) {
  static char path[32];
  sprintf(path, "/proc/self/fd/%d", descriptor);
  return path;
}

static void show_names(void) {
  struct dirent **entries;
  for (int count = scandir(".", &entries, NULL, alphasort), i = 2; i < count; i++) puts(entries[i]->d_name);
}

CASE(unnamed) {
  SHOW(open(".", O_TMPFILE | O_RDONLY, 0666));
  int file = SHOW(open(".", O_TMPFILE | O_WRONLY, 0666)), private = open(".", O_TMPFILE | O_RDWR | O_EXCL, 0666);
  SHOW(write(file, "abc", 3));
  SHOW(fsync(file));
  SHOW(fstat(file, &status) + status.st_nlink);
  show_names();
  SHOW(linkat(AT_FDCWD, link_to(private), AT_FDCWD, "a", AT_SYMLINK_FOLLOW));
  SHOW(linkat(AT_FDCWD, link_to(file), AT_FDCWD, "a", AT_SYMLINK_FOLLOW));
  SHOW(write(file, "d", 1));
  SHOW(fstat(file, &status) + status.st_nlink);
  close(file);
  close(private);
  show_names();
  file = open("a", O_WRONLY);
  SHOW(unlink("a"));
  SHOW(linkat(AT_FDCWD, link_to(file), AT_FDCWD, "b", AT_SYMLINK_FOLLOW));
  show_read(open(link_to(file), O_RDONLY), 9);
  SHOW(readlink(link_to(file), buffer, 4096) > 0);
  puts(strrchr(buffer, '/'));
}

CASE(more_names) {
  for (int i = 0; i < 9; i++) mkdir((char[]){'0' + i, '\0'}, 0777);
  struct dirent **one, **other;
  int differences = scandir(".", &one, NULL, NULL) - scandir(".", &other, NULL, NULL);
  for (int i = 0; i < 11; i++) differences += strcmp(one[i]->d_name, other[i]->d_name) != 0;
  SHOW(differences);
  mkdir("d", 0777);
  put_file("d/f", "inner");
  put_file("g", "outer");
  SHOW(symlink("d", "link"));
  const char *detours[] = {"d/.", "d/..", "link/"};
  for (int i = 0; i < 3; i++) {
    show(detours[i], rmdir(detours[i]));
    show(detours[i], rename(detours[i], "new"));
  }
  SHOW(symlink("g/", "slash") ?: open("slash", O_RDONLY));
  SHOW(mkdir("slash/", 0777));
  SHOW(unlink("g/"));
  int file = open("d/f", O_WRONLY);
  SHOW(renameat2(AT_FDCWD, "d", AT_FDCWD, "absent", RENAME_EXCHANGE));
  SHOW(renameat2(AT_FDCWD, "d", AT_FDCWD, "g", RENAME_EXCHANGE));
  SHOW(write(file, "I", 1));
  show_file("d");
  show_file("g/f");
  sprintf(buffer, "%s/f", link_to(open("g", O_PATH)));
  show_read(open(buffer, O_RDONLY), 9);
  SHOW(unlinkat(AT_FDCWD, "d", 1));
  SHOW(fstatat(AT_FDCWD, "d", &status, 1));
  SHOW(chmod("g", 02777) + mkdir("g/h", 0777) + stat("g/h", &status) + status.st_mode);
  SHOW(syscall(SYS_utime, "d", &(struct utimbuf){1, 2}) + stat("d", &status) + status.st_mtime);
  SHOW(futimens(file, (struct timespec[]){{0, 0}, {-2, 5}}) + fstat(file, &status) + status.st_mtim.tv_nsec);
}

CASE(extended_attributes) {
  int file = creat("a", 0666);
  SHOW(symlink("a", "link"));
  SHOW(getxattr("absent", "user.a", buffer, 9));
  SHOW(getxattr("a", "user.a", buffer, 9));
  SHOW(getxattr("a", "other.a", buffer, 9));
  SHOW(setxattr("a", "user.a", "1", 1, XATTR_REPLACE));
  SHOW(setxattr("link", "user.a", "123", 3, XATTR_CREATE));
  SHOW(fsetxattr(file, "user.a", "1", 1, XATTR_CREATE));
  SHOW(lsetxattr("link", "user.a", "1", 1, 0));
  SHOW(setxattr("a", "other.a", "1", 1, 0));
  SHOW(setxattr("a", "", "1", 1, 0));
  SHOW(setxattr("a", "user.b", buffer, 1 << 17, 0));
  SHOW(rename("a", "b"));
  SHOW(getxattr("b", "user.a", NULL, 0));
  SHOW(getxattr("b", "user.a", buffer, 2));
  SHOW(fgetxattr(file, "user.a", buffer, 9));
  puts(buffer);
  SHOW(memmem(buffer, listxattr("b", buffer, 999), "user.a", 7) != NULL);
  SHOW(removexattr("b", "user.a"));
  SHOW(fremovexattr(file, "user.a"));
}

CASE(invalid_requests) {
  int file = open("a", O_CREAT | O_RDWR, 0666);
  SHOW(fallocate(file, FALLOC_FL_PUNCH_HOLE, 0, 4096));
  SHOW(fallocate(file, FALLOC_FL_KEEP_SIZE, 0, 1 << 16));
  SHOW(fstat(file, &status) + status.st_size + status.st_blocks);
  SHOW(ftruncate(file, 0) + fstat(file, &status) + status.st_blocks);
  SHOW(posix_fadvise(file, 0, 0, 99));
  SHOW(sync_file_range(file, 0, 0, 8));
  SHOW(pwritev2(file, &(struct iovec){buffer, 8192}, 1, 9, RWF_APPEND | RWF_DSYNC) + lseek(file, 0, SEEK_END));
  SHOW(copy_file_range(file, &(off_t){0}, open("a", O_WRONLY | O_APPEND), NULL, 1, 0));
  char *mapped = mmap(NULL, 8192, PROT_READ, MAP_SHARED, file, 0);
  SHOW(msync(mapped, 1, MS_SYNC | MS_ASYNC));
  SHOW(msync(mapped, 1, 8));
  SHOW(munmap(mapped + 4096, 4096));
  SHOW(msync(mapped, 4096, MS_SYNC));
  SHOW(msync(mapped, 8192, MS_ASYNC));
  SHOW(events_of(open("a", O_PATH)));
  SHOW(ioctl(file, TIOCGWINSZ, buffer));
}

CASE(descriptor_limit) {
  int ends[2];
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){5, 5}));
  SHOW(dup2(0, 5));
  SHOW(fcntl(0, F_DUPFD, 5));
  SHOW(dup(0));
  SHOW(pipe(ends));
  SHOW(dup(0));
  SHOW(creat("a", 0666));
  SHOW(access("a", F_OK));
  SHOW(poll((struct pollfd *)buffer, 6, 0));
}

// The rest runs only in the simulator, since the result on Linux depends on the file system or needs a fault.

CASE(direct) {
  int file = open("a", O_CREAT | O_RDWR | O_DIRECT, 0666);
  char *page = aligned_alloc(4096, 4096);
  show("aligned", pwrite(file, page, 1024, 512));
  show("size", pwrite(file, page, 100, 0));
  show("offset", pread(file, page, 512, 1));
  show("buffered", fcntl(file, F_SETFL, 0) + pwrite(file, page, 100, 0));
}

// The disk is full from the first second on.
CASE(reserved) {
  int file = creat("a", 0666), other = creat("b", 0666);
  fallocate(file, FALLOC_FL_KEEP_SIZE, 0, 8192);
  sleep(2);
  show("reserved", write(file, buffer, 8192));
  show("more", fallocate(file, FALLOC_FL_KEEP_SIZE, 0, 8193));
  show("other", write(other, buffer, 1));
}

#define PART_SIZE (1 << 16)

static void show_survival(const char *name, const char *path, int part) {
  memset(buffer, 0, PART_SIZE + 1);
  long size = pread(open(path, O_RDONLY), buffer, PART_SIZE, part * PART_SIZE);
  show(name, size == PART_SIZE && strspn(buffer, "x") == PART_SIZE);
}

// Syncs parts of files at its first start, and later prints which parts are complete.
CASE(partly_synced) {
  if (access("parts", F_OK) == 0) {
    const char *parts[] = {"before dsync", "dsync", "before msync", "msync"};
    for (int part = 0; part < 4; part++) show_survival(parts[part], "parts", part);
    show_survival("synced unnamed", "synced", 0);
    show_survival("unsynced unnamed", "unsynced", 0);
    show("synced attribute", getxattr("parts", "user.synced", NULL, 0) == 1);
    show("unsynced attribute", getxattr("parts", "user.unsynced", buffer, 9) == 3 && !memcmp(buffer, "999", 3));
    exit(0);
  }
  int file = open("parts", O_CREAT | O_RDWR, 0666);
  setxattr("parts", "user.synced", "1", 1, 0);
  memset(buffer, 'x', PART_SIZE);
  for (int syncs = 0; syncs < 3; syncs++) {
    int unnamed = open(".", O_TMPFILE | O_WRONLY, 0666);
    if (write(unnamed, buffer, PART_SIZE) < 0 || (syncs && fsync(unnamed) < 0)) exit(1);
    if (syncs < 2) linkat(AT_FDCWD, link_to(unnamed), AT_FDCWD, syncs ? "synced" : "unsynced", AT_SYMLINK_FOLLOW);
  }
  if (ftruncate(file, 4 * PART_SIZE) < 0 || pwrite(file, buffer, PART_SIZE, 0) < 0) exit(1);
  if (pwrite(open("parts", O_WRONLY | O_DSYNC), buffer, PART_SIZE, PART_SIZE) < 0) exit(1);
  if (pwrite(file, buffer, PART_SIZE, 2 * PART_SIZE) < 0) exit(1);
  char *mapped = mmap(NULL, PART_SIZE, PROT_WRITE, MAP_SHARED, file, 3 * PART_SIZE);
  msync(memset(mapped, 'x', PART_SIZE), PART_SIZE, MS_SYNC);
  for (int i = 0; i < 1000; i++) setxattr("parts", "user.unsynced", buffer, sprintf(buffer, "%d", i), 0);
  pause();
}
