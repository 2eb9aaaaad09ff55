-- External login accounts: the Auth.js tables as Prisma generates them.
CREATE TABLE "User" ("id" TEXT NOT NULL PRIMARY KEY, "name" TEXT, "email" TEXT, "emailVerified" DATETIME, "createdAt" DATETIME NOT NULL DEFAULT CURRENT_TIMESTAMP, "updatedAt" DATETIME NOT NULL);
CREATE TABLE "Account" ("userId" TEXT NOT NULL, "type" TEXT NOT NULL, "provider" TEXT NOT NULL, "providerAccountId" TEXT NOT NULL, "access_token" TEXT, "expires_at" INTEGER, PRIMARY KEY ("provider", "providerAccountId"), CONSTRAINT "Account_userId_fkey" FOREIGN KEY ("userId") REFERENCES "User" ("id") ON DELETE CASCADE ON UPDATE CASCADE);
CREATE TABLE "Session" ("sessionToken" TEXT NOT NULL, "userId" TEXT NOT NULL, "expires" DATETIME NOT NULL, CONSTRAINT "Session_userId_fkey" FOREIGN KEY ("userId") REFERENCES "User" ("id") ON DELETE CASCADE ON UPDATE CASCADE, PRIMARY KEY ("sessionToken"));
CREATE TABLE "VerificationToken" ("identifier" TEXT NOT NULL, "token" TEXT NOT NULL, "expires" DATETIME NOT NULL, PRIMARY KEY ("identifier", "token"));
CREATE UNIQUE INDEX "User_email_key" ON "User" ("email");

-- one
INSERT INTO "User" ("id", "email", "updatedAt") VALUES ('c1', 'ida@example.org', '2026-01-02');
INSERT INTO "Account" ("userId", "type", "provider", "providerAccountId") VALUES ('c1', 'oauth', 'github', '7');
-- other
INSERT INTO "Session" VALUES ('s1', 'c1', '2026-02-02');
UPDATE "User" SET "name" = 'Ida' WHERE "id" = 'c1';
-- one
DELETE FROM "Session" WHERE "expires" < '2026-03-01';
-- then
SELECT "name", "provider", (SELECT count(*) FROM "Session") FROM "User" JOIN "Account" ON "userId" = "id"
Ida|github|0
