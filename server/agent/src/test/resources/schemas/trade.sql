-- Wholesale: the Northwind tables, with alphabetic keys and a self-referencing foreign key.
CREATE TABLE Categories (CategoryID INTEGER PRIMARY KEY AUTOINCREMENT, CategoryName TEXT, Description TEXT, Picture BLOB);
CREATE TABLE Customers (CustomerID TEXT, CompanyName TEXT, City TEXT, Country TEXT, PRIMARY KEY (CustomerID));
CREATE TABLE Employees (EmployeeID INTEGER PRIMARY KEY AUTOINCREMENT, LastName TEXT, BirthDate DATE, ReportsTo INTEGER, FOREIGN KEY (ReportsTo) REFERENCES Employees (EmployeeID));
CREATE TABLE Products (ProductID INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, ProductName TEXT NOT NULL, CategoryID INTEGER, UnitPrice NUMERIC DEFAULT 0, UnitsInStock INTEGER DEFAULT 0, Discontinued TEXT NOT NULL DEFAULT '0', CHECK (UnitPrice >= 0), FOREIGN KEY (CategoryID) REFERENCES Categories (CategoryID));
CREATE TABLE Orders (OrderID INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, CustomerID TEXT, EmployeeID INTEGER, OrderDate DATETIME, Freight NUMERIC DEFAULT 0, FOREIGN KEY (CustomerID) REFERENCES Customers (CustomerID), FOREIGN KEY (EmployeeID) REFERENCES Employees (EmployeeID));
CREATE TABLE "Order Details" (OrderID INTEGER NOT NULL, ProductID INTEGER NOT NULL, UnitPrice NUMERIC NOT NULL DEFAULT 0, Quantity INTEGER NOT NULL DEFAULT 1, Discount REAL NOT NULL DEFAULT 0, PRIMARY KEY (OrderID, ProductID), CHECK (Discount >= 0 AND Discount <= 1), FOREIGN KEY (OrderID) REFERENCES Orders (OrderID), FOREIGN KEY (ProductID) REFERENCES Products (ProductID));

-- one
INSERT INTO Customers VALUES ('ALFKI', 'Alfreds Futterkiste', 'Berlin', 'Germany');
INSERT INTO Products (ProductName, UnitPrice, UnitsInStock) VALUES ('Chai', 18, 39);
INSERT INTO Employees (EmployeeID, LastName) VALUES (2, 'Fuller');
INSERT INTO Employees (EmployeeID, LastName, ReportsTo) VALUES (1, 'Davolio', 2);
-- other
INSERT INTO Orders (CustomerID, EmployeeID) VALUES ('ALFKI', 1);
INSERT INTO "Order Details" (OrderID, ProductID, UnitPrice, Quantity) SELECT OrderID, ProductID, UnitPrice, 4 FROM Orders, Products;
UPDATE Products SET UnitsInStock = UnitsInStock - 4;
-- then
SELECT CompanyName, LastName, Quantity * d.UnitPrice, UnitsInStock FROM Orders JOIN Customers USING (CustomerID) JOIN Employees USING (EmployeeID) JOIN "Order Details" d USING (OrderID) JOIN Products USING (ProductID)
Alfreds Futterkiste|Davolio|72|35
