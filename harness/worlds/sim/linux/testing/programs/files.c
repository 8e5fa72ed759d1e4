// Conformance of the calls on files.
#include "cases.h"
#include <dirent.h>
#include <sys/file.h>
#include <sys/sendfile.h>
#include <sys/uio.h>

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
